#include <librdkafka/rdkafka.h>

#include "replication/feeds/feed_sink.h"
#include "runtime/blocking.h"

namespace aerolith {
namespace {

using KafkaConfig = std::unique_ptr<rd_kafka_conf_t, decltype(&rd_kafka_conf_destroy)>;

/// A connection to a Kafka cluster. Its methods and its destructor block the thread. Unusable after an error.
class KafkaProducer {
  public:
    explicit KafkaProducer(CancelToken& cancel) : cancel_(cancel) {}
    KafkaProducer(const KafkaProducer&) = delete;
    ~KafkaProducer() {
        if (!client_) return;
        rd_kafka_purge(client_, RD_KAFKA_PURGE_F_QUEUE | RD_KAFKA_PURGE_F_INFLIGHT);
        rd_kafka_poll(client_, 0);
        for (const auto& [name, topic] : topics_)
            if (topic) rd_kafka_topic_destroy(topic);
        rd_kafka_destroy(client_);
    }

    Status connect(const KafkaConfig& model) {
        rd_kafka_conf_t* config = rd_kafka_conf_dup(model.get());
        rd_kafka_conf_set_opaque(config, this);
        rd_kafka_conf_set_dr_msg_cb(config, on_delivery);
        rd_kafka_conf_set_error_cb(config, on_error);
        rd_kafka_conf_set_log_cb(config, nullptr);
        char reason[256] = "";
        client_ = rd_kafka_new(RD_KAFKA_PRODUCER, config, reason, sizeof reason);
        if (client_) return {};
        rd_kafka_conf_destroy(config);
        return error(SqlState::kInvalidParameterValue, "could not create a Kafka producer: {}",
                     reason);
    }

    Status write(std::span<const FeedMessage> messages) {
        for (const FeedMessage& message : messages) TRY(send(message));
        TRY(flush());
        connection_error_.clear();
        return {};
    }

  private:
    static constexpr int kPollMillis = 100, kMetadataMillis = 5000;

    Status send(const FeedMessage& message) {
        rd_kafka_topic_t*& topic = topics_[message.topic];
        if (!topic) topic = rd_kafka_topic_new(client_, message.topic.c_str(), nullptr);
        if (!topic) return check(rd_kafka_last_error());
        if (message.kind == FeedMessage::Kind::kWholeTopic) {
            for (int partition = TRY(count_partitions(topic)); partition-- > 0;)
                TRY(produce(topic, partition, message.key, message.value));
            return {};
        }
        // One partition keeps the rows of a table without a key in order.
        if (!message.key) return produce(topic, 0, message.key, message.value);
        TRY(produce(topic, RD_KAFKA_PARTITION_UA, message.key, message.value));
        if (message.kind != FeedMessage::Kind::kDeletion) return {};
        // The tombstone lets log compaction remove the key.
        return produce(topic, RD_KAFKA_PARTITION_UA, message.key, {});
    }

    Status produce(rd_kafka_topic_t* topic, int partition, const std::optional<std::string>& key,
                   std::string_view value) {
        while (rd_kafka_produce(topic, partition, RD_KAFKA_MSG_F_COPY,
                                const_cast<char*>(value.data()), value.size(),
                                key ? key->data() : nullptr, key ? key->size() : 0, nullptr) != 0) {
            const rd_kafka_resp_err_t code = rd_kafka_last_error();
            TRY(code == RD_KAFKA_RESP_ERR__QUEUE_FULL ? flush() : check(code));
        }
        return {};
    }

    Status flush() {
        while (rd_kafka_flush(client_, kPollMillis) && !delivery_error_) TRY(cancel_.check());
        return check(delivery_error_);
    }

    Result<int> count_partitions(rd_kafka_topic_t* topic) {
        TRY(cancel_.check());
        const struct rd_kafka_metadata* metadata = nullptr;
        TRY(check(rd_kafka_metadata(client_, 0, topic, &metadata, kMetadataMillis)));
        const int count = metadata->topic_cnt > 0 ? metadata->topics[0].partition_cnt : 0;
        rd_kafka_metadata_destroy(metadata);
        if (count == 0) TRY(check(RD_KAFKA_RESP_ERR_UNKNOWN_TOPIC_OR_PART));
        return count;
    }

    Status check(rd_kafka_resp_err_t code) {
        if (!code) return {};
        rd_kafka_poll(client_, 0);
        return error(code == RD_KAFKA_RESP_ERR_MSG_SIZE_TOO_LARGE ? SqlState::kProgramLimitExceeded
                                                                  : SqlState::kConnectionFailure,
                     "could not write to Kafka: {}{}", rd_kafka_err2str(code), connection_error_);
    }

    static void on_delivery(rd_kafka_t*, const rd_kafka_message_t* message, void* self) {
        rd_kafka_resp_err_t& first = static_cast<KafkaProducer*>(self)->delivery_error_;
        if (!first) first = message->err;
    }
    static void on_error(rd_kafka_t*, int code, const char* reason, void* self) {
        if (code != RD_KAFKA_RESP_ERR__ALL_BROKERS_DOWN)
            static_cast<KafkaProducer*>(self)->connection_error_ = fmt::format(" ({})", reason);
    }

    CancelToken& cancel_;
    rd_kafka_t* client_ = nullptr;
    std::map<std::string, rd_kafka_topic_t*> topics_;
    rd_kafka_resp_err_t delivery_error_ = RD_KAFKA_RESP_ERR_NO_ERROR;
    std::string connection_error_;
};

class KafkaFeedSink final : public FeedSink {
  public:
    KafkaFeedSink(KafkaConfig config, CancelToken& cancel)
        : config_(std::move(config)), cancel_(cancel) {}
    ~KafkaFeedSink() override {
        if (producer_) run_blocking(nullptr, [&](std::atomic<bool>&) { producer_.reset(); });
    }

    Status write(std::span<const FeedMessage> messages) override {
        Status written;
        run_blocking(nullptr, [&](std::atomic<bool>&) {
            if (!producer_) written = producer_.emplace(cancel_).connect(config_);
            if (written.ok()) written = producer_->write(messages);
            if (!written.ok()) producer_.reset();
        });
        return written;
    }

  private:
    const KafkaConfig config_;
    CancelToken& cancel_;
    std::optional<KafkaProducer> producer_;
};

}  // namespace

Result<std::unique_ptr<FeedSink>> open_kafka_sink(const SinkAddress& address, CancelToken& cancel) {
    // Other properties of librdkafka could weaken the guarantees, load libraries or run commands.
    constexpr std::string_view kParameters[] = {"client.id",         "compression.type",
                                                "message.max.bytes", "message.timeout.ms",
                                                "sasl.mechanism",    "sasl.password",
                                                "sasl.username",     "security.protocol",
                                                "ssl.ca.location",   "ssl.certificate.location",
                                                "ssl.key.location",  "ssl.key.password"};
    TRY(address.check_parameters(kParameters));
    std::map<std::string, std::string> properties = address.parameters;
    // Idempotence keeps the order across retries, and murmur2 is the partitioner of the Java client.
    properties.insert({{"bootstrap.servers", address.location},
                       {"client.id", "aerolith"},
                       {"enable.idempotence", "true"},
                       {"enable.gapless.guarantee", "true"},
                       {"message.timeout.ms", "30000"},
                       {"partitioner", "murmur2"},
                       {"sasl.mechanism", "PLAIN"}});
    KafkaConfig config(rd_kafka_conf_new(), rd_kafka_conf_destroy);
    char reason[256] = "";
    for (const auto& [name, value] : properties)
        if (rd_kafka_conf_set(config.get(), name.c_str(), value.c_str(), reason, sizeof reason) !=
            RD_KAFKA_CONF_OK)
            return error(SqlState::kInvalidParameterValue, "invalid changefeed sink: {}", reason);
    return std::unique_ptr<FeedSink>(std::make_unique<KafkaFeedSink>(std::move(config), cancel));
}

}  // namespace aerolith
