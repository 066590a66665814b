#include "copy/copy_writer.h"

#include "planner/physical/parallel_safety.h"

namespace aerolith {
namespace {

constexpr std::size_t kMinBatchRows = 512, kMaxBatchBytes = 2u << 20, kBatchesAtOnce = 3;

}  // namespace

Result<bool> EncodedCopyRows::push(Chunk& chunk) {
    encoder_->read_from(chunk);
    for (std::size_t row = 0; row < chunk.size && !has_stopped_; ++row) {
        // Drop the error: the sender encodes the row again and reports it after the preceding rows.
        has_stopped_ = encoder_->rows().size() >= max_bytes_ || !encoder_->add(row, false).ok();
        if (!has_stopped_) ends_.push_back(encoder_->rows().size());
    }
    return !has_stopped_;
}

void EncodedCopyRows::clear() {
    encoder_->clear();
    ends_.clear();
    has_stopped_ = false;
}

CopyWriter::CopyWriter(Client& client, CopyOptions options, std::vector<CopyColumn> columns,
                       const FormatSettings& format)
    : client_(client),
      options_(std::move(options)),
      columns_(std::move(columns)),
      format_(format),
      // The names of regclass and related types are attached to the session's own settings.
      encoder_(options_.format->make_encoder(options_, columns_,
                                             can_encode_in_parallel() ? format_ : format)) {}

bool CopyWriter::can_encode_in_parallel() const {
    return !options_.format->is_columnar &&
           std::ranges::all_of(columns_, [](const CopyColumn& column) {
               return parses_without_session(column.type.oid);
           });
}

void CopyWriter::set_worker_group(const WorkerGroup& worker_group) {
    if (worker_group.threads > 1 && can_encode_in_parallel()) worker_group_ = worker_group;
}

EncodedCopyRows CopyWriter::new_encoded_rows(std::size_t max_bytes) const {
    return {options_.format->make_encoder(options_, columns_, format_), max_bytes};
}

Status CopyWriter::begin() {
    TRY(client_.begin_copy_out(options_.format->is_binary, columns_.size()));
    TRY(encoder_->add_header());
    return encoder_->rows().empty() ? Status() : client_.send_copy_data(encoder_->rows());
}

Status CopyWriter::send(const EncodedCopyRows& printed) {
    const std::string_view bytes = printed.encoder_->rows();
    for (std::size_t start = 0; const std::size_t end : printed.ends_) {
        TRY(client_.send_copy_data(bytes.substr(start, end - start)));
        start = end;
    }
    return {};
}

Result<bool> CopyWriter::send_if_complete(const EncodedCopyRows& printed) {
    // The first row must be encoded together with the stream's header.
    if (printed.has_stopped_ || rows_ == 0) return false;
    TRY(send_batches(0));
    TRY(send(printed));
    rows_ += printed.ends_.size();
    return true;
}

Status CopyWriter::send_rows(const Chunk& chunk, std::size_t from) {
    if (from < chunk.size) encoder_->read_from(chunk);
    for (std::size_t row = from; row < chunk.size; ++row) {
        encoder_->clear();
        TRY(encoder_->add(row, rows_ == 0 && row == 0));
        if (!encoder_->rows().empty()) TRY(client_.send_copy_data(encoder_->rows()));
    }
    return {};
}

Status CopyWriter::send_batches(std::size_t left) {
    for (; batches_.size() > left; batches_.pop_front()) {
        Batch& batch = *batches_.front();
        TRY(batch.task->finish());
        TRY(send(batch.printed));
        TRY(send_rows(batch.chunk, batch.printed.ends_.size()));
        spare_.emplace(std::move(batch.printed)).clear();
    }
    return {};
}

Result<bool> CopyWriter::push(Chunk& chunk) {
    if (worker_group_.pool && rows_ >= kVectorSize && chunk.size >= kMinBatchRows) {
        if (!spare_) spare_.emplace(new_encoded_rows(kMaxBatchBytes));
        Batch& batch = *batches_.emplace_back(new Batch{chunk, std::move(*spare_)});
        spare_.reset();
        batch.task.emplace(*worker_group_.pool, *worker_group_.use, [&batch]() -> Status {
            TRY(batch.printed.push(batch.chunk));
            return {};
        });
        TRY(send_batches(kBatchesAtOnce - 1));
    } else {
        TRY(send_batches(0));
        TRY(send_rows(chunk, 0));
    }
    rows_ += chunk.size;
    return true;
}

Status CopyWriter::end() {
    TRY(send_batches(0));
    encoder_->clear();
    TRY(encoder_->add_trailer(rows_ == 0));
    if (!encoder_->rows().empty()) TRY(client_.send_copy_data(encoder_->rows()));
    return client_.end_copy_out();
}

}  // namespace aerolith
