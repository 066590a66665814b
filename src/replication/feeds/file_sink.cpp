#include "backup/object_store.h"
#include "replication/feeds/feed_sink.h"
#include "runtime/blocking.h"

namespace aerolith {
namespace {

/// Writes each batch as a file of JSON lines. The names sort in the order of delivery.
class FileFeedSink final : public FeedSink {
  public:
    FileFeedSink(std::unique_ptr<ObjectStore> store, FeedRunId run)
        : store_(std::move(store)), run_(run) {}

    Status write(std::span<const FeedMessage> messages) override {
        std::string lines;
        for (const FeedMessage& message : messages) {
            message.append_json(lines);
            lines += '\n';
        }
        const std::string name =
            fmt::format("{}/{:010}-{:012}.ndjson", run_.job, run_.claim, ++files_);
        Status written;
        run_blocking(nullptr, [&](std::atomic<bool>&) { written = store_->put(name, lines); });
        return written;
    }

    bool prefers_large_batches() const override { return true; }

  private:
    const std::unique_ptr<ObjectStore> store_;
    const FeedRunId run_;
    std::uint64_t files_ = 0;
};

Result<std::unique_ptr<ObjectStore>> open_sink_store(const SinkAddress& address,
                                                     CancelToken& cancel) {
    static constexpr std::string_view kFileParameters[] = {"readable_by"};
    TRY(address.check_parameters(std::span(kFileParameters, address.scheme == "file" ? 1 : 0)));
    if (address.parameters.empty()) return open_object_store(address.url(), cancel);
    const std::string& readers = address.parameters.begin()->second;
    if (readers != "group" && readers != "all")
        return Error(SqlState::kInvalidParameterValue,
                     "sink parameter \"readable_by\" must be \"group\" or \"all\"");
    TRY(check_place(address.url()));
    return open_directory_store(address.location, readers == "all" ? 0044 : 0040);
}

}  // namespace

Result<std::unique_ptr<FeedSink>> open_file_sink(const SinkAddress& address, FeedRunId run,
                                                 CancelToken& cancel) {
    auto store = TRY(open_sink_store(address, cancel));
    return std::unique_ptr<FeedSink>(std::make_unique<FileFeedSink>(std::move(store), run));
}

}  // namespace aerolith
