#include "cluster/rpc/peer_connection.h"
#include "common/assert.h"
#include "common/mutex_held.h"

#include <boost/asio/post.hpp>

namespace aerolith {

namespace {

/// How long a connection may read and deliver before it yields to the thread's other connections.
constexpr std::int64_t kReadTurnNanos = 1'000'000;
/// A longer read is likely to be followed by more input.
constexpr std::size_t kShortReadBytes = 4096;
/// Sent bytes that may remain at the front of the output buffer before it is compacted.
constexpr std::size_t kSentBytesKept = 1024 * 1024;
/// Writing a longer frame directly would delay the sending thread too much.
constexpr std::size_t kDirectBytes = 32 * 1024;

}  // namespace

PeerConnection::PeerConnection(IoExecutor& io, std::span<char> scratch,
                               std::shared_ptr<TlsContext> context, TlsSide side, Socket socket,
                               Owner& owner)
    : io_(io),
      scratch_(scratch),
      socket_(std::move(socket)),
      owner_(&owner),
      tls_(std::move(context), socket_.native_handle(), side),
      heard_(io.clock().monotonic_nanos()) {
    boost::system::error_code ignored;
    socket_.non_blocking(true, ignored);
    socket_.set_option(boost::asio::ip::tcp::no_delay(true), ignored);
    socket_.set_option(boost::asio::socket_base::keep_alive(true), ignored);
}

void PeerConnection::start() {
    read_some();
}

void PeerConnection::read_some() {
    auto self = shared_from_this();
    if (read_posted_) return;
    const std::int64_t until = io_.clock().monotonic_nanos() + kReadTurnNanos;
    if (!deliver_frames(until)) return;
    for (;;) {
        std::unique_lock lock(mutex_);
        const IoResult result = tls_.read(scratch_);
        const std::string why = result.status == IoStatus::kClosed ? tls_.failure() : "";
        const bool has_more = tls_.has_buffered_input();
        lock.unlock();
        if (!secured_ && tls_.handshake_done()) {
            secured_ = true;
            Status accepted = owner_->secured(tls_.peer());
            if (!accepted.ok()) return fail(accepted.error().message());
            if (!owner_) return;
        }
        switch (result.status) {
            case IoStatus::kDone: {
                heard_ = io_.clock().monotonic_nanos();
                frames_.append({scratch_.data(), result.bytes});
                const bool continues = deliver_frames(until);
                if (owner_) owner_->heard(result.bytes);
                if (!continues || !owner_) return;
                // Another read would usually find nothing. If the socket does have more, the wait ends at once.
                if (has_more || result.bytes > kShortReadBytes) break;
                [[fallthrough]];
            }
            case IoStatus::kWantRead:
                await(Socket::wait_read);
                return write_some();
            case IoStatus::kWantWrite:
                return await(Socket::wait_write);
            case IoStatus::kClosed:
                return fail(why.empty() ? kClosedByPeer : why);
        }
    }
}

bool PeerConnection::deliver_frames(std::int64_t until) {
    const auto deliver_frame = [this]() -> Result<bool> {
        std::optional<proto::Envelope> envelope = TRY(frames_.next());
        if (envelope) TRY(owner_->received(*envelope));
        return envelope.has_value();
    };
    while (owner_) {
        const Result<bool> has_delivered = deliver_frame();
        if (!has_delivered.ok()) {
            fail(has_delivered.error().message());
        } else if (io_.clock().monotonic_nanos() >= until) {
            read_posted_ = true;
            io_.post([self = shared_from_this()] {
                self->read_posted_ = false;
                self->read_some();
            });
            break;
        } else if (!*has_delivered) {
            return true;
        }
    }
    return false;
}

void PeerConnection::queue(std::string_view frames) {
    {
        std::lock_guard lock(mutex_);
        output_ += frames;
    }
    if (flush_posted_) return;
    flush_posted_ = true;
    io_.post([self = shared_from_this()] {
        self->flush_posted_ = false;
        self->write_some();
    });
}

void PeerConnection::write(std::string_view frames) {
    {
        std::lock_guard lock(mutex_);
        output_ += frames;
    }
    write_some();
}

std::optional<std::size_t> PeerConnection::write_directly(std::string_view frame) {
    DEBUG_ASSERT(secured_);
    std::lock_guard lock(mutex_);
    if (frame.size() > kDirectBytes || is_closed_ || !output_.empty()) return {};
    output_ = frame;
    (void)drain();  // write_some() hits any error again
    if (output_.empty()) return frame.size();
    const std::size_t left = sent_;
    output_.erase(0, std::exchange(sent_, 0));
    io_.post([self = shared_from_this()] { self->write_some(); });
    return left;
}

std::size_t PeerConnection::unsent_bytes() const {
    std::lock_guard lock(mutex_);
    return output_.size() - sent_;
}

IoStatus PeerConnection::drain() {
    DEBUG_ASSERT(is_held(mutex_));
    IoStatus status = IoStatus::kDone;
    while (status == IoStatus::kDone && sent_ < output_.size()) {
        const IoResult result = tls_.write(std::string_view(output_).substr(sent_));
        status = result.status;
        if (status == IoStatus::kDone) sent_ += result.bytes;
    }
    if (sent_ == output_.size()) {
        if (output_.capacity() > kSentBytesKept) output_ = std::string();
        output_.clear();
        sent_ = 0;
    }
    return status;
}

void PeerConnection::write_some() {
    if (!owner_ || !secured_ || writing_) return;
    std::unique_lock lock(mutex_);
    const std::size_t before = output_.size() - sent_;
    const IoStatus status = drain();
    const std::size_t written = before - (output_.size() - sent_);
    if (sent_ > kSentBytesKept && sent_ > output_.size() / 2)
        output_.erase(0, std::exchange(sent_, 0));
    const std::string why = status == IoStatus::kClosed ? tls_.failure() : "";
    lock.unlock();
    if (written > 0) owner_->written(written);
    if (status == IoStatus::kClosed) return fail(why.empty() ? kClosedByPeer : why);
    // A TLS write that needs input is resumed by read_some().
    if (status == IoStatus::kWantWrite) await(Socket::wait_write);
}

void PeerConnection::await(Socket::wait_type what) {
    bool& waiting = what == Socket::wait_read ? reading_ : writing_;
    if (waiting || !owner_) return;
    waiting = true;
    socket_.async_wait(
        what, [self = shared_from_this(), &waiting](const boost::system::error_code& failure) {
            waiting = false;
            if (!self->owner_) return;
            if (failure) return self->fail(failure.message());
            if (&waiting == &self->writing_) {
                self->heard_ = self->io_.clock().monotonic_nanos();
                self->write_some();
            }
            if (!self->reading_) self->read_some();
        });
}

void PeerConnection::fail(const std::string& why) {
    auto self = shared_from_this();
    Owner* owner = owner_;
    close();
    if (owner) owner->closed(why);
}

void PeerConnection::close() {
    if (!owner_) return;
    owner_ = nullptr;
    std::lock_guard lock(mutex_);
    is_closed_ = true;
    if (secured_) tls_.shut_down();
    boost::system::error_code ignored;
    socket_.close(ignored);
}

}  // namespace aerolith
