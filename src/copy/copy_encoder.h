#pragma once

#include "common/byte_buffer.h"
#include "copy/copy_options.h"
#include "copy/copy_reader.h"

namespace aerolith {

/// Base class of the encoders that turn rows into a COPY TO stream. Not thread-safe: each thread needs its own
/// encoder. Aligned to avoid false sharing.
class alignas(64) CopyEncoder {
  public:
    /// All three arguments must outlive the encoder.
    CopyEncoder(const CopyOptions& options, const std::vector<CopyColumn>& columns,
                const FormatSettings& format)
        : options_(options), columns_(columns), format_(format) {}
    virtual ~CopyEncoder() = default;

    /// Appends the message that precedes all rows, if there is one.
    virtual Status add_header() { return {}; }
    /// Selects the chunk from which add() reads. The chunk must stay alive while add() is called.
    virtual void read_from(const Chunk& chunk) { chunk_ = &chunk; }
    /// Appends row `row`, in the output encoding. `is_first` marks the first row of the stream.
    virtual Status add(std::size_t row, bool is_first) = 0;
    /// Appends the message that follows all rows, if there is one. `is_first` is true if there were no rows.
    virtual Status add_trailer(bool /*is_first*/) { return {}; }
    /// Returns the bytes that have been appended since clear().
    std::string_view rows() const { return out_.view(); }
    void clear() { out_.truncate(0); }

  protected:
    /// Converts the text from offset `start` of rows() to the output encoding.
    Status convert_from(std::size_t start) {
        if (options_.encoding->is_utf8()) return {};
        value_.clear();
        TRY(encode_text(*options_.encoding, rows().substr(start), value_));
        out_.truncate(start);
        out_ += value_;
        return {};
    }

    static Datum datum_at(const VectorView& values, const TypeInfo& type, std::size_t row) {
        return dispatch_physical(type.physical,
                                 [&]<class T>() { return Datum::of(values.get<T>(row)); });
    }

    const CopyOptions& options_;
    const std::vector<CopyColumn>& columns_;
    const FormatSettings& format_;
    const Chunk* chunk_ = nullptr;
    ByteBuffer out_;
    std::string value_;  // scratch space
};

}  // namespace aerolith
