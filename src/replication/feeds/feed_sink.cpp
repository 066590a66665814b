#include "replication/feeds/feed_sink.h"

#include "types/json/json_tree.h"

namespace aerolith {

void FeedMessage::append_json(std::string& out) const {
    out += "{\"topic\":";
    append_json_string(topic, out);
    out.append(",\"key\":").append(key.value_or("null"));
    out.append(",\"value\":").append(value).append("}");
}

Result<std::unique_ptr<FeedSink>> open_feed_sink(const SinkAddress& address, FeedRunId run,
                                                 CancelToken& cancel) {
    if (address.scheme == "kafka") return open_kafka_sink(address, cancel);
    if (address.is_webhook()) return open_webhook_sink(address, cancel);
    return open_file_sink(address, run, cancel);
}

}  // namespace aerolith
