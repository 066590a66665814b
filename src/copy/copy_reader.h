#pragma once

#include <deque>
#include <functional>

#include "copy/copy_column.h"
#include "copy/copy_decoder.h"
#include "copy/copy_options.h"
#include "executor/context.h"
#include "executor/parallel/worker_group.h"
#include "types/type_info.h"

namespace aerolith {

/// Returns the next chunk of a COPY FROM stream, or nullopt at its end.
using CopyInput = std::function<Result<std::optional<std::string_view>>()>;

/// Base class of the parsers that turn a COPY FROM stream into rows. Errors have PostgreSQL's context, such as "COPY t,
/// line 3, column b". With the option DEFAULT, a row has a second, Boolean column for each column, which is true if
/// the field is the default marker.
class CopyReader : public RowSource {
  public:
    /// `format` must outlive the reader.
    CopyReader(CopyInput input, CopyOptions options, std::string table,
               std::vector<CopyColumn> columns, const FormatSettings& format);
    Status next(Chunk& out) override;
    /// Enables parallel parsing: the threads of `worker_group` parse blocks of a long stream while the caller consumes earlier
    /// rows.
    void set_worker_group(WorkerGroup worker_group) { worker_group_ = worker_group; }
    /// Sets the place in which the reader of a columnar format stores the stream. It must outlive the reader.
    void set_temp_space(TempSpace& space) { temp_space_ = &space; }

    /// Implements ON_ERROR ignore: skips the rows that have a value which is invalid for its type. `eval` checks domains
    /// and receives the notices; it must outlive the reader. Disables parallel parsing.
    void skip_invalid_rows(EvalContext& eval) { skipping_ = &eval; }
    /// Sends the notice with the number of skipped rows, if there are any.
    void report_skipped_rows() const;
    std::int64_t skipped_rows() const { return skipped_; }

  protected:
    /// Parses one row into position `row` of `out`. Returns false at the end of the data.
    virtual Result<bool> read_row(Chunk& out, std::size_t row) = 0;
    /// Returns the length of a prefix of the text that consists of complete rows, or 0 if unknown.
    virtual std::size_t whole_rows(std::string_view) const { return 0; }
    /// Discards the rest of the stream after the end-of-data marker.
    Status skip_rest();
    /// Buffers at least `wanted` bytes. Returns false if the stream ends first.
    Result<bool> fill(std::size_t wanted);
    std::string_view buffered() const { return std::string_view(buffer_).substr(at_); }
    void consume(std::size_t bytes) { at_ += bytes, consumed_ += bytes; }
    Status set_field(Chunk& out, std::size_t row, std::size_t column, std::string_view text);
    /// Records that a field is the default marker. Fails with 22P04 if the column has no default.
    Status set_default(Chunk& out, std::size_t row, std::size_t column) const;
    /// Returns whether ON_ERROR ignore will skip the current row, so that its remaining fields do not matter.
    bool is_row_skipped() const { return !invalid_field_.empty(); }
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
    bool has_asked_ = false;  // more input was read since the last row
    std::uint64_t line_ = 0;
    std::string bytes_;
    TempSpace* temp_space_ = nullptr;

  private:
    /// A run of complete rows from the stream, and the result of parsing it with a separate reader.
    struct Block {
        std::string text;
        std::deque<Chunk> chunks;
        std::uint64_t lines = 0;
        bool has_end_marker = false;
        std::optional<BackgroundTask> task;  // declared last so that it is destroyed first
    };

    Status read_rows(Chunk& out);
    /// Returns whether the row that was just read is valid, and counts it otherwise. Fails beyond REJECT_LIMIT.
    Result<bool> keeps_row(const Chunk& out, std::size_t row);
    void send_notice(std::string message) const;
    bool may_share() const;
    /// Starts parsing blocks until one more than the number of threads is in flight.
    void start_blocks();
    /// Parses the text of `block` into its chunks. `line` is the number of the line before the block, for error
    /// messages.
    Status parse_block(Block& block, std::uint64_t line) const;
    /// Waits for the oldest block and moves its rows to chunks_.
    Status finish_block();

    EvalContext* skipping_ = nullptr;
    std::string invalid_field_;  // describes the first invalid value of the current row, if any
    std::int64_t skipped_ = 0;
    WorkerGroup worker_group_;
    std::uint64_t consumed_ = 0;
    bool has_end_marker_ = false;
    Status failure_;            // an input error, reported after the pending blocks
    std::deque<Chunk> chunks_;  // parsed rows that precede blocks_
    std::deque<Block> blocks_;
};

}  // namespace aerolith
