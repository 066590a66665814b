#include "api/live/watch.h"

#include "api/live/watch_hub.h"
#include "runtime/unused_stack.h"

namespace aerolith::api::live {
namespace {

class HubWatch final : public Watch {
  public:
    ~HubWatch() override {
        if (!watcher_) return;
        watcher_->set_listener(nullptr);
        hub_->remove(key_, watcher_);
    }

    Status start(Gateway& gateway, const IdentityPtr& identity, const WatchRequest& request) {
        TRY(gateway.exposed_schema(request.schema));
        SessionLease session = TRY(gateway.open_session(*identity));
        const WatchQuery query = TRY(WatchQuery::prepare(request, *session));
        hub_ = TRY(WatchHub::of(gateway, session->database()));
        session.reset();
        key_ = query.sharing_key(*identity);
        watcher_ = TRY(hub_->add(query, identity, request.resume));
        return {};
    }

    Result<const WatchEvent*> poll() override {
        const bool had_event = current_ != nullptr;
        current_ = TRY(watcher_->take());
        if (had_event && !current_) hub_->notify();
        return current_ ? &current_->event : nullptr;
    }

    void set_listener(std::function<void()> listener) override {
        watcher_->set_listener(std::move(listener));
    }

    Result<const WatchEvent*> next(Deadline deadline, CancelToken* cancel) override {
        for (;;) {
            if (cancel) TRY(cancel->check());
            const auto ready = std::make_shared<Event>();
            set_listener([ready] { ready->set(); });
            const WatchEvent* event = TRY(poll());
            if (event) return event;
            if (!std::exchange(has_waited_, true)) release_unused_stack();
            if (wait(*ready, deadline, cancel) == WaitResult::kTimeout) return event;
        }
    }

  private:
    std::shared_ptr<WatchHub> hub_;
    std::string key_;
    std::shared_ptr<Watcher> watcher_;
    std::shared_ptr<const PlacedEvent> current_;
    bool has_waited_ = false;
};

}  // namespace

std::string_view name_of(WatchEvent::Kind kind) {
    constexpr std::string_view kNames[] = {"insert", "update", "delete", "reset", "progress"};
    return kNames[static_cast<std::size_t>(kind)];
}

Result<std::unique_ptr<Watch>> open_watch(Gateway& gateway, const IdentityPtr& identity,
                                          const WatchRequest& request) {
    auto watch = std::make_unique<HubWatch>();
    TRY(watch->start(gateway, identity, request));
    return std::unique_ptr<Watch>(std::move(watch));
}

}  // namespace aerolith::api::live
