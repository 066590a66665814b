#include "features/subscriptions/stream_receiver.h"

#include "common/statement_boundary.h"
#include "replication/subscriber/pgoutput_reader.h"
#include "runtime/thread_priority.h"
#include "types/datetime/epoch.h"

namespace aerolith {

StreamReceiver::StreamReceiver(RemoteConnection& connection, std::chrono::milliseconds timeout)
    : connection_(connection), timeout_(timeout) {
    thread_ = start_thread([this] {
        bool threw = false;
        Status outcome = guarded(threw, [this] { return receive(); });
        const std::lock_guard lock(mutex_);
        outcome_ = std::move(outcome);
        ready_.set();
    });
}

StreamReceiver::~StreamReceiver() {
    stops_ = true;
    thread_.join();
}

bool StreamReceiver::is_full() const {
    constexpr std::size_t kMaxBufferBytes = 2u << 20;
    return buffer_.messages.size() >= kMaxBufferBytes;
}

Status StreamReceiver::add(std::string_view frame) {
    PgoutputReader reader(frame);
    const char type = reader.letter();
    std::uint64_t lsn = reader.number<std::uint64_t>();
    if (type == 'w') reader.number<std::uint64_t>();
    progress_.send_time = reader.time();
    bool is_boundary = type == 'k' && !in_transaction_;
    if (type == 'k' && reader.letter() != 0) next_status_ = Deadline::after({});
    if (type == 'w') {
        append_little(buffer_.messages, static_cast<std::uint32_t>(reader.rest().size()));
        buffer_.messages += reader.rest();
        const char message = reader.letter();
        is_boundary = message == 'C';
        in_transaction_ = message == 'B' || (in_transaction_ && !is_boundary);
        if (is_boundary) {
            reader.letter();
            reader.number<std::uint64_t>();
            lsn = reader.number<std::uint64_t>();
        }
    }
    TRY(reader.status());
    progress_.received_lsn = std::max(progress_.received_lsn, lsn);
    if (is_boundary) {
        complete_ = buffer_.messages.size();
        buffer_.end_lsn = std::max(buffer_.end_lsn, lsn);
    }
    return {};
}

void StreamReceiver::send_status(bool is_silent) {
    const std::uint64_t confirmed = confirmed_;
    if (confirmed == reported_ && !next_status_.passed()) return;
    std::string message = "r";
    for (int i = 0; i < 3; ++i) append_big(message, confirmed);  // written, flushed and applied
    append_big(message, system_clock().wall_micros() - kUnixMicrosAt2000);
    message += static_cast<char>(is_silent);  // requests a keepalive
    connection_.write_copy(message);
    reported_ = confirmed;
    next_status_ = Deadline::after(std::chrono::seconds(1));
}

Status StreamReceiver::receive() {
    for (std::int64_t heard = system_clock().monotonic_nanos(); !stops_;) {
        bool is_busy = false, is_blocked = false;
        {
            const std::lock_guard lock(mutex_);
            const bool is_open =
                is_full() || TRY(connection_.read_copy([&](std::string_view frame) -> Result<bool> {
                    is_busy = true;
                    TRY(add(frame));
                    return !is_full();
                }));
            if (!is_open) return {};
            if (is_busy) progress_.receipt_time = system_clock().wall_micros();
            is_blocked = is_full();
            is_busy = is_busy || is_blocked;
            if (buffer_.end_lsn != 0 || is_full()) ready_.set();
        }
        if (is_busy) heard = system_clock().monotonic_nanos();
        const std::chrono::nanoseconds silence(system_clock().monotonic_nanos() - heard);
        const bool has_timeout = timeout_.count() > 0;
        if (has_timeout && silence > timeout_)
            return Error(SqlState::kConnectionFailure,
                         "terminating logical replication worker due to timeout");
        send_status(has_timeout && silence > timeout_ / 2);
        // PostgreSQL sends each message separately. Waking up for each one would slow down both sides.
        if (is_busy)
            std::this_thread::sleep_for(std::chrono::microseconds(is_blocked ? 3000 : 300));
        else
            connection_.block_for_input();
    }
    send_status(false);
    return {};
}

Result<StreamReceiver::Block> StreamReceiver::take(Deadline deadline, CancelToken& cancel) {
    (void)wait(ready_, deadline, &cancel);
    TRY(cancel.check());
    {
        const std::lock_guard lock(mutex_);
        if (!outcome_) ready_.reset();
        if (buffer_.end_lsn != 0 || is_full()) {
            const std::size_t size = buffer_.end_lsn != 0 ? complete_ : buffer_.messages.size();
            Block block = std::exchange(buffer_, Block{buffer_.messages.substr(size)});
            block.messages.resize(size);
            return block;
        }
        if (!outcome_) return Block();
        if (!outcome_->ok()) return outcome_->error().clone();
    }
    TRY(connection_.end_copy());
    return Error(SqlState::kConnectionFailure, "data stream from publisher has ended");
}

void StreamReceiver::describe(ApplyProgress& progress) {
    const std::lock_guard lock(mutex_);
    if (progress_.receipt_time == 0) return;
    progress.received_lsn = progress_.received_lsn;
    progress.send_time = progress_.send_time;
    progress.receipt_time = progress_.receipt_time;
}

}  // namespace aerolith
