#include "features/logical_decoding/sender/stream_slot.h"

#include "common/bytes.h"
#include "common/statement_boundary.h"
#include "features/logical_decoding/sender/slot_decoder.h"
#include "session/cancel_timer.h"
#include "session/state/session_context.h"
#include "session/state/session_hooks.h"
#include "session/state/session_transaction.h"
#include "types/datetime/epoch.h"

namespace aerolith {
namespace {

class SlotStreamer final : public OutputSink {
  public:
    SlotStreamer(AcquiredSlot& slot, CopyBoth& link, SenderStatus& status, SessionContext& session,
                 SessionTransaction& transaction)
        : slot_(slot),
          link_(link),
          status_(status),
          session_(session),
          decoder_(session, transaction) {}

    Status open(Lsn start, const OutputOptions& options) {
        TRY(decoder_.open(slot_, start, options, *this));
        link_.begin();
        record_.state = "catchup";
        restart_timeout();
        return {};
    }

    Status run() {
        for (;;) {
            const bool has_more = TRY(decode_batch());
            if (!has_more) record_.state = "streaming";
            if (std::exchange(record_.sent, decoder_.position()) < decoder_.last_commit())
                note_activity();
            // The client learns only from keepalives that omitted transactions need no confirmation.
            if (record_.sent > announced_ && next_keepalive_.passed()) write_keepalive(false);
            for (bool is_sent = false; !is_sent;) {
                is_sent = TRY(link_.flush(session_.cancel_token(), Deadline::after(kIdlePoll)));
                TRY(serve_client());
                if (link_.is_done()) return {};
            }
            if (!has_more) TRY(await_commits());
        }
    }

    /// Stores the last confirmed position, even if the client has disconnected right after sending it.
    Status finish() {
        session_.process().meter.disarm();
        (void)read_replies();
        if (confirmed_ <= stored_) return {};
        CancelToken cancel;
        const CancelTimer timer(session_.process().executor, cancel, kFinishTimeout);
        return slot_.confirm(confirmed_, &cancel);
    }

    Status write(const OutputMessage& message) override {
        const Lsn position = byte_swap(message.is_preamble ? Lsn{0} : message.position);
        char header[25] = {'w'};
        store_little(header + 1, position);
        store_little(header + 9, position);
        store_little(header + 17, byte_swap(batch_time_));
        buffered_ = link_.write({header, sizeof(header)}, message.data);
        return {};
    }

  private:
    using Milliseconds = std::chrono::milliseconds;
    /// A batch is one socket write, and the longest time for which the client's messages stay unread.
    static constexpr std::size_t kBatchBytes = 128 * 1024, kBatchSteps = 8192;
    /// How often the client's messages are read while waiting.
    static constexpr Milliseconds kActivePoll{10}, kIdlePoll{100};
    /// Storing a position is a commit. It advances the end of the stream, which the client confirms in turn, so
    /// positions that release no transaction are stored less often.
    static constexpr Milliseconds kStoreInterval{100}, kIdleStoreInterval{1000};
    static constexpr Milliseconds kFinishTimeout{5000}, kLeaderCheckInterval{5000};

    static std::int64_t protocol_time() { return system_clock().wall_micros() - kUnixMicrosAt2000; }
    void note_activity() { active_until_ = Deadline::after(kIdlePoll * 2); }

    /// Returns false if the end of the stream was reached.
    Result<bool> decode_batch() {
        const SessionEval::Away away = session_.away();
        if (!decoder_.is_in_transaction()) session_.process().meter.restart();
        batch_time_ = protocol_time();
        buffered_ = 0;
        for (std::size_t steps = 1; steps <= kBatchSteps && buffered_ < kBatchBytes; ++steps) {
            if (!TRY(decoder_.step())) return false;
            if (steps % 64 == 0) TRY(session_.eval().check_interrupts());
        }
        TRY(session_.eval().check_interrupts());
        return true;
    }

    Status await_commits() {
        // A node that is cut off from the leader must fail, so that the client reconnects to another node.
        if (next_leader_check_.passed()) {
            TRY(session_.process().transactions().catch_up(session_.cancel_token()));
            next_leader_check_ = Deadline::after(kLeaderCheckInterval);
        }
        return decoder_.wait(active_until_.passed() ? kIdlePoll : kActivePoll);
    }

    void write_keepalive(bool requests_reply) {
        std::string body;
        append_big(body, record_.sent);
        append_big(body, protocol_time());
        body += static_cast<char>(requests_reply);
        link_.write("k", body);
        announced_ = record_.sent;
        next_keepalive_ = Deadline::after(kActivePoll);
    }

    void restart_timeout() {
        session_.settings().apply_reloaded_files();
        const Milliseconds timeout(session_.settings().integer("wal_sender_timeout"));
        timeout_ = timeout.count() > 0 ? Deadline::after(timeout) : Deadline::never();
        ping_ = timeout.count() > 0 ? Deadline::after(timeout / 2) : Deadline::never();
    }

    /// Handles the client's messages and the timers.
    Status serve_client() {
        TRY(session_.eval().check_interrupts());
        const bool wants_keepalive = TRY(read_replies());
        status_.publish(record_);
        if (link_.is_done()) return {};
        if (ping_.passed()) {
            // The client gets half the timeout to reply, even if this node was stalled.
            timeout_ = Deadline::after(std::chrono::nanoseconds(timeout_.nanos - ping_.nanos));
            ping_ = Deadline::never();
            write_keepalive(true);
        } else if (timeout_.passed()) {
            return Error(SqlState::kConnectionFailure,
                         "terminating walsender process due to replication timeout")
                .severity(Severity::kFatal);
        } else if (wants_keepalive) {
            write_keepalive(false);
        }
        TRY(link_.flush(session_.cancel_token(), Deadline{0}));
        return store_position();
    }

    /// Returns whether the client has requested a keepalive.
    Result<bool> read_replies() {
        constexpr std::size_t kStatusUpdateBytes = 34;
        bool wants_keepalive = false;
        while (const std::optional<std::string_view> message = TRY(link_.poll())) {
            restart_timeout();
            if (message->starts_with('h'))
                continue;  // hot standby feedback concerns physical slots
            if (!message->starts_with('r') || message->size() < kStatusUpdateBytes)
                return Error(SqlState::kProtocolViolation, "invalid standby status update")
                    .severity(Severity::kFatal);
            const char* field = message->data() + 1;
            for (SenderRecord::Stage* stage : {&record_.write, &record_.flush, &record_.replay}) {
                advance(*stage, load_big<Lsn>(field));
                field += sizeof(Lsn);
            }
            // A position beyond the sent ones must not release transactions that commit later.
            const Lsn flushed = load_big<Lsn>(message->data() + 1 + sizeof(Lsn));
            confirmed_ = std::max(confirmed_, std::min(flushed, decoder_.position()));
            record_.reply_time = load_big<std::int64_t>(field);
            wants_keepalive |= field[sizeof(std::int64_t)] != 0;
        }
        return wants_keepalive;
    }

    /// Positions are commit timestamps, so the lag is the age of the reported position.
    void advance(SenderRecord::Stage& stage, Lsn position) const {
        if (stage.position >= decoder_.last_commit()) {
            stage.lag_micros = -1;
        } else if (position > stage.position) {
            const Timestamp commit = timestamp_before(std::min(position, decoder_.last_commit()));
            stage.lag_micros =
                std::max<std::int64_t>(system_clock().wall_micros() - commit.wall_micros(), 0);
        }
        stage.position = std::max(stage.position, position);
    }

    Status store_position() {
        const Deadline due = stored_ < decoder_.last_commit() ? next_store_ : next_idle_store_;
        if (confirmed_ <= stored_ || !due.passed()) return {};
        TRY(slot_.confirm(confirmed_));
        stored_ = confirmed_;
        next_store_ = Deadline::after(kStoreInterval);
        next_idle_store_ = Deadline::after(kIdleStoreInterval);
        return {};
    }

    AcquiredSlot& slot_;
    CopyBoth& link_;
    SenderStatus& status_;
    SessionContext& session_;
    SlotDecoder decoder_;
    SenderRecord record_;
    Lsn announced_ = 0;  // by the last keepalive
    Lsn confirmed_ = 0, stored_ = slot_.state().confirmed;
    std::int64_t batch_time_ = 0;
    std::size_t buffered_ = 0;
    Deadline timeout_, ping_;
    Deadline next_keepalive_{0}, next_store_{0}, next_idle_store_{0};
    Deadline next_leader_check_ = Deadline::after(kLeaderCheckInterval);
    Deadline active_until_ = Deadline::after(kIdlePoll * 2);
};

}  // namespace

Status stream_slot(AcquiredSlot& slot, Lsn start, const OutputOptions& options, CopyBoth& link,
                   SenderStatus& status, SessionContext& session, SessionTransaction& transaction) {
    SlotStreamer streamer(slot, link, status, session, transaction);
    TRY(streamer.open(start, options));
    bool threw = false;  // a cancellation can also unwind from an allocation
    Status streamed = guarded(threw, [&] { return streamer.run(); });
    Status stored = streamer.finish();
    status.publish({});
    TRY(std::move(streamed));
    TRY(std::move(stored));
    link.end();
    return {};
}

}  // namespace aerolith
