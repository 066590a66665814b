#include "api/live/watch.h"

#include "api/live/watch_hub.h"
#include "runtime/unused_stack.h"

namespace aerolith::api::live {

std::string_view name_of(WatchEvent::Kind kind) {
    constexpr std::string_view kNames[] = {"insert", "update", "delete", "reset", "progress"};
    return kNames[static_cast<std::size_t>(kind)];
}

Result<std::unique_ptr<Watch>> Watch::open(Gateway& gateway, const IdentityPtr& identity,
                                           const WatchRequest& request) {
    auto watch = std::make_unique<Watch>();
    TRY(gateway.exposed_schema(request.schema));
    SessionLease session = TRY(gateway.open_session(*identity));
    const WatchQuery query = TRY(WatchQuery::prepare(request, *session));
    watch->hub_ = TRY(WatchHub::of(gateway, session->database()));
    session.reset();
    watch->key_ = query.sharing_key(*identity);
    watch->watcher_ = TRY(watch->hub_->add(query, identity, request.resume));
    return watch;
}

Watch::~Watch() {
    if (!watcher_) return;
    watcher_->set_listener(nullptr);
    hub_->remove(key_, watcher_);
}

Result<const WatchEvent*> Watch::poll() {
    const bool had_event = current_ != nullptr;
    current_ = TRY(watcher_->take());
    if (had_event && !current_) hub_->notify();
    return current_ ? &current_->event : nullptr;
}

void Watch::set_listener(std::function<void()> listener) {
    watcher_->set_listener(std::move(listener));
}

Result<const WatchEvent*> Watch::next(CancelToken& cancel) {
    for (;;) {
        TRY(cancel.check());
        const auto ready = std::make_shared<Event>();
        set_listener([ready] { ready->set(); });
        const WatchEvent* event = TRY(poll());
        if (event) return event;
        if (!std::exchange(has_waited_, true)) release_unused_stack();
        (void)wait(*ready, Deadline::never(), &cancel);
    }
}

}  // namespace aerolith::api::live
