#include "session/copy/copy_writer.h"

#include "planner/physical/mobility.h"

namespace aerolith {
namespace {

constexpr std::size_t kLeastBatchRows = 512, kMostBatchBytes = 2u << 20, kBatchesAtOnce = 3;

}  // namespace

CopyWriter::CopyWriter(Client& client, CopyOptions options, std::vector<CopyColumn> columns,
                       const FormatSettings& format)
    : client_(client),
      options_(std::move(options)),
      columns_(std::move(columns)),
      format_(format),
      encoder_(options_, columns_, format_) {}

void CopyWriter::set_crew(const Crew& crew) {
    const auto is_free = [](const CopyColumn& column) { return parses_anywhere(column.type.oid); };
    if (crew.threads > 1 && std::ranges::all_of(columns_, is_free)) crew_ = crew;
}

Status CopyWriter::begin() {
    TRY(client_.begin_copy_out(options_.format == CopyFormat::kBinary, columns_.size()));
    if (options_.force_array) return client_.send_copy_data("[\n");
    if (options_.header) TRY(client_.send_copy_data(TRY(encoder_.header())));
    return {};
}

Status CopyWriter::Batch::encode() {
    encoder.read_from(chunk);
    for (std::size_t row = 0; row < chunk.size && encoder.rows().size() < kMostBatchBytes; ++row) {
        // The row fails again where it is sent, behind those before it.
        if (!encoder.add(row, false).ok()) break;
        ends.push_back(encoder.rows().size());
    }
    return {};
}

Status CopyWriter::send_rows(const Chunk& chunk, std::size_t from) {
    if (from < chunk.size) encoder_.read_from(chunk);
    for (std::size_t row = from; row < chunk.size; ++row) {
        encoder_.clear();
        TRY(encoder_.add(row, rows_ == 0 && row == 0));
        TRY(client_.send_copy_data(encoder_.rows()));
    }
    return {};
}

Status CopyWriter::send_batches(std::size_t left) {
    for (; batches_.size() > left; batches_.pop_front()) {
        Batch& batch = *batches_.front();
        TRY(batch.task->finish());
        for (std::size_t start = 0; const std::size_t end : batch.ends) {
            TRY(client_.send_copy_data(batch.encoder.rows().substr(start, end - start)));
            start = end;
        }
        TRY(send_rows(batch.chunk, batch.ends.size()));
        spare_.emplace(std::move(batch.encoder)).clear();
    }
    return {};
}

Result<bool> CopyWriter::push(Chunk& chunk) {
    if (crew_.pool && rows_ >= kVectorSize && chunk.size >= kLeastBatchRows) {
        if (!spare_) spare_.emplace(options_, columns_, format_);
        Batch& batch = *batches_.emplace_back(new Batch{chunk, std::move(*spare_)});
        spare_.reset();
        batch.task.emplace(*crew_.pool, *crew_.use, [&batch] { return batch.encode(); });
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
    if (options_.force_array) TRY(client_.send_copy_data("]\n"));
    if (options_.format == CopyFormat::kBinary)
        TRY(client_.send_copy_data(encoder_.binary_end(rows_ == 0)));
    return client_.end_copy_out();
}

}  // namespace aerolith
