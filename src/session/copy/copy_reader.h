#pragma once

#include <deque>
#include <functional>

#include "executor/context.h"
#include "executor/parallel/crew.h"
#include "session/copy/copy_decoder.h"
#include "session/copy/copy_options.h"
#include "types/type_info.h"

namespace aerolith {

/// The bytes of a COPY FROM stream, piece by piece; nullopt at its end.
using CopyInput = std::function<Result<std::optional<std::string_view>>()>;

struct CopyColumn {
    std::string name;
    Type type;
};

/// Rows out of a COPY stream in any of the three formats. Errors carry PostgreSQL's context: "COPY
/// t, line 3, column b".
class CopyReader : public RowSource {
  public:
    CopyReader(CopyInput input, CopyOptions options, std::string table,
               std::vector<CopyColumn> columns, const FormatSettings& format);
    Status next(Chunk& out) override;
    /// From now on they parse a long stream, block by block, while the caller takes the rows before.
    void set_crew(Crew crew) { crew_ = crew; }

  protected:
    /// One row into `row` of the chunk; false at the end of the data.
    virtual Result<bool> read_row(Chunk& out, std::size_t row) = 0;
    /// How many bytes at the front are whole rows; 0: it cannot be told.
    virtual std::size_t whole_rows(std::string_view) const { return 0; }
    /// At the end marker: what follows is not data.
    Status skip_rest();
    /// Makes at least `wanted` bytes readable; false when the stream ends before.
    Result<bool> fill(std::size_t wanted);
    std::string_view buffered() const { return std::string_view(buffer_).substr(at_); }
    void consume(std::size_t bytes) { at_ += bytes, consumed_ += bytes; }
    Status set_field(Chunk& out, std::size_t row, std::size_t column, std::string_view text);
    Error in_row(Error error, std::string_view column = {}) const;

    CopyInput input_;
    CopyOptions options_;
    std::string table_;
    std::vector<CopyColumn> columns_;
    const FormatSettings& format_;
    CopyDecoder decoder_;
    std::vector<const TypeInfo*> types_;
    std::string buffer_;
    std::size_t at_ = 0;
    bool input_ended_ = false;
    bool has_asked_ = false;  // for more of the stream, since the last row
    std::uint64_t line_ = 0;
    std::string bytes_;

  private:
    /// Some whole rows of the stream, and what a reader of their own makes of them.
    struct Block {
        std::string text;
        std::deque<Chunk> chunks;
        std::uint64_t lines = 0;
        bool has_end_marker = false;
        std::optional<CrewTask> task;  // last: it ends first
    };

    Status read_rows(Chunk& out);
    bool may_share() const;
    /// As many as there are threads, and one.
    void start_blocks();
    /// `line`: the number of the one before it.
    Status parse_block(Block& block, std::uint64_t line) const;
    /// Its rows are the next.
    Status finish_block();

    Crew crew_;
    std::uint64_t consumed_ = 0;
    bool has_end_marker_ = false;
    Status failure_;            // of the stream, behind the blocks
    std::deque<Chunk> chunks_;  // before the blocks
    std::deque<Block> blocks_;
};

std::unique_ptr<CopyReader> make_copy_reader(CopyInput input, CopyOptions options,
                                             std::string table, std::vector<CopyColumn> columns,
                                             const FormatSettings& format);

}  // namespace aerolith
