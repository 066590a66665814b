#pragma once

#include <string>
#include <vector>

#include "executor/keys/key_table.h"

namespace aerolith {

/// The encoded keys of one chunk's rows, with their hashes.
class KeyBatch {
  public:
    /// Replaces the contents with the keys of the first `rows` rows of `values`.
    void encode(const KeyEncoder& encoder, const std::vector<Vector>& values, std::size_t rows);
    /// Replaces the contents with keys from a column produced by as_column().
    void assign(const Vector& column, std::size_t rows);

    void clear();
    void append(std::string_view key, bool complete);

    std::size_t size() const { return hashes_.size(); }
    std::string_view key(std::size_t row) const {
        return {bytes_.data() + ends_[row], ends_[row + 1] - ends_[row]};
    }
    const std::vector<std::uint64_t>& hashes() const { return hashes_; }
    std::uint64_t hash(std::size_t row) const { return hashes_[row]; }
    /// Returns false if any value of the key is NULL.
    bool complete(std::size_t row) const { return complete_[row]; }
    /// Returns the keys as a column that can be stored with the rows.
    Vector as_column() const;

  private:
    std::string bytes_;
    std::vector<std::size_t> ends_ = {0};
    std::vector<std::uint64_t> hashes_;
    std::vector<std::uint8_t> complete_;
};

inline constexpr Type kKeyColumnType{type_oid::kBytea};

}  // namespace aerolith
