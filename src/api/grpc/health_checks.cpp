#include "api/grpc/health_checks.h"

#include <optional>
#include <vector>

#include "common/fair_share.h"

namespace aerolith::api::rpc {

class HealthChecks::Reactor final : public RawReactor {
  public:
    Reactor(HealthChecks& host, std::string peer, bool watches)
        : host_(host), peer_(std::move(peer)), watches_(watches) {
        constexpr std::uint64_t kMaxCalls = 1000;
        const std::lock_guard lock(host_.mutex_);
        const bool is_admitted =
            is_below_fair_share(host_.calls_by_peer_[peer_]++, host_.calls_.size(), kMaxCalls);
        host_.calls_.insert(this);
        if (is_admitted)
            StartRead(&buffer_);
        else
            finish({grpc::RESOURCE_EXHAUSTED, "too many health checks are in progress"});
    }

    /// Sends the status if the client does not have it yet. REQUIRES: the host's mutex is held.
    void report() {
        if (!is_known_ || is_writing_ || has_finished_) return;
        // HealthCheckResponse.status: SERVING, NOT_SERVING or SERVICE_UNKNOWN
        const char status = !*is_known_ ? 3 : host_.is_serving_ ? 1 : 2;
        if (std::exchange(sent_status_, status) == status) return;
        const grpc::Slice response(std::string{'\x08', status});
        buffer_ = grpc::ByteBuffer(&response, 1);
        is_writing_ = true;
        StartWrite(&buffer_);
    }

  private:
    /// Returns whether an encoded HealthCheckRequest names the whole server or its one service.
    static bool is_known_service(const grpc::ByteBuffer& request) {
        using namespace std::string_view_literals;
        grpc::Slice bytes;
        if (request.Length() == 0) return true;
        if (request.Length() > 64 || !request.DumpToSingleSlice(&bytes).ok()) return false;
        const std::string_view text(reinterpret_cast<const char*>(bytes.begin()), bytes.size());
        return text == "\n\0"sv || text == "\n\027aerolith.v1.Collections"sv;
    }

    void OnReadDone(bool ok) override {
        const std::lock_guard lock(host_.mutex_);
        if (!ok) return finish({grpc::INVALID_ARGUMENT, "the request has no message"});
        is_known_ = is_known_service(buffer_);
        buffer_.Clear();
        if (!*is_known_ && !watches_) return finish({grpc::NOT_FOUND, "service name unknown"});
        report();
    }
    void OnWriteDone(bool ok) override {
        const std::lock_guard lock(host_.mutex_);
        is_writing_ = false;
        if (!ok || !watches_) return finish(ok ? grpc::Status::OK : grpc::Status::CANCELLED);
        report();
    }
    void OnCancel() override {
        const std::lock_guard lock(host_.mutex_);
        finish(grpc::Status::CANCELLED);
    }
    void OnDone() override {
        {
            const std::lock_guard lock(host_.mutex_);
            host_.calls_.erase(this);
            if (--host_.calls_by_peer_[peer_] == 0) host_.calls_by_peer_.erase(peer_);
        }
        delete this;
    }
    void finish(const grpc::Status& status) {
        if (!std::exchange(has_finished_, true)) Finish(status);
    }

    HealthChecks& host_;
    const std::string peer_;
    const bool watches_;
    grpc::ByteBuffer buffer_;
    std::optional<bool> is_known_;  // set when the request has arrived
    char sent_status_ = 0;
    bool is_writing_ = false, has_finished_ = false;
};

RawReactor* HealthChecks::start_call(grpc::CallbackServerContext& context, bool watches) {
    return new Reactor(*this, context.peer(), watches);
}

void HealthChecks::set_serving(bool is_serving) {
    const std::lock_guard lock(mutex_);
    if (std::exchange(is_serving_, is_serving) == is_serving) return;
    for (Reactor* call : std::vector(calls_.begin(), calls_.end()))
        if (calls_.contains(call)) call->report();
}

}  // namespace aerolith::api::rpc
