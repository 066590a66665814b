#include "executor/keys/key_batch.h"

namespace aerolith {

// A stored key ends in a byte that holds its complete() flag.

void KeyBatch::clear() {
    bytes_.clear();
    ends_.assign(1, 0);
    hashes_.clear();
    complete_.clear();
}

void KeyBatch::append(std::string_view key, bool complete) {
    bytes_ += key;
    ends_.push_back(bytes_.size());
    hashes_.push_back(hash_key(key));
    complete_.push_back(complete);
}

void KeyBatch::encode(const KeyEncoder& encoder, const std::vector<Vector>& values,
                      std::size_t rows) {
    if (const std::size_t size = encoder.encode_integers(values, rows, bytes_)) {
        ends_.resize(rows + 1);
        for (std::size_t row = 0; row <= rows; ++row) ends_[row] = row * size;
        complete_.assign(rows, true);
    } else {
        ends_.resize(1);
        complete_.clear();
        encoder.encode_rows(values, rows, bytes_, ends_, complete_);
    }
    hash_keys(bytes_, ends_, hashes_);
}

void KeyBatch::assign(const Vector& column, std::size_t rows) {
    clear();
    VectorView view = column.view();
    for (std::size_t row = 0; row < rows; ++row) {
        std::string_view stored = view.get<std::string_view>(row);
        append(stored.substr(0, stored.size() - 1), stored.back() != 0);
    }
}

Vector KeyBatch::as_column() const {
    Vector column(kKeyColumnType, std::max<std::size_t>(size(), 1));
    auto* values = column.data<std::string_view>();
    for (std::size_t row = 0; row < size(); ++row) {
        const std::string_view bytes = key(row);
        char* const stored = static_cast<char*>(column.heap().allocate(bytes.size() + 1, 1));
        stored[bytes.copy(stored, bytes.size())] = complete(row) ? 1 : 0;
        values[row] = {stored, bytes.size() + 1};
    }
    return column;
}

}  // namespace aerolith
