#include "session/notifications.h"

#include <algorithm>

#include "common/unmetered.h"
#include "storage/encoding/fields.h"
#include "txn/journal/notification_queue.h"

namespace aerolith {

struct QueuedNotification {
    QueuedNotification(Notification sent, Tenant* tenant, std::int64_t listeners)
        : content(std::move(sent)),
          space(tenant, bytes() + listeners * notification_queue::kReferenceBytes) {}
    std::int64_t bytes() const {
        return notification_queue::kHeaderBytes + std::ssize(content.channel) +
               std::ssize(content.payload);
    }

    const Notification content;
    const notification_queue::Space space;
};

void Mailbox::update_charges() {
    const std::int64_t allowed = std::min(waiting_bytes_, notification_queue::kListenerAllowance);
    session_charge_ = MemoryCharge(&use_.memory, nullptr,
                                   notification_queue::has_overflowed() ? waiting_bytes_ : allowed);
    tenant_charge_ = MemoryCharge(nullptr, tenant(), allowed);
}

std::int64_t Mailbox::unread_bytes() {
    std::lock_guard lock(mutex_);
    return waiting_bytes_;
}

void Mailbox::add(std::shared_ptr<const QueuedNotification> notification) {
    std::lock_guard lock(mutex_);
    waiting_bytes_ += notification->bytes();
    waiting_.push_back(std::move(notification));
    update_charges();
    if (!filled_.exchange(true) && listener_) listener_();
}

std::vector<Notification> Mailbox::take() {
    constexpr std::int64_t kBatchBytes = 64 * 1024;
    const Unmetered unmetered;  // an aborted allocation would lose notifications
    std::vector<Notification> taken;
    std::lock_guard lock(mutex_);
    for (const std::int64_t rest = waiting_bytes_ - kBatchBytes;
         !waiting_.empty() && waiting_bytes_ > rest; waiting_.pop_front()) {
        taken.push_back(waiting_.front()->content);
        waiting_bytes_ -= waiting_.front()->bytes();
    }
    filled_.store(!waiting_.empty());
    update_charges();
    return taken;
}

void Mailbox::set_listener(std::function<void()> listener) {
    std::lock_guard lock(mutex_);
    listener_ = std::move(listener);
}

void Mailbox::discard_if(const std::function<bool(const Notification&)>& is_unwanted) {
    std::lock_guard lock(mutex_);
    for (const auto& one : waiting_)
        if (is_unwanted(one->content)) waiting_bytes_ -= one->bytes();
    std::erase_if(waiting_, [&](const auto& one) { return is_unwanted(one->content); });
    update_charges();
}

void Mailbox::discard(const std::string& channel) {
    discard_if([&](const Notification& one) { return one.channel == channel; });
}

void Mailbox::discard_all_except(const std::set<std::string>& channels) {
    discard_if([&](const Notification& one) { return !channels.contains(one.channel); });
}

bool NotificationHub::listen(Oid database, const std::string& channel,
                             std::shared_ptr<Mailbox> mailbox, const Now& now) {
    std::lock_guard lock(mutex_);
    // No notification after this timestamp has been published yet.
    const Timestamp since = now();
    if (channels_.empty()) since_ = since;
    auto& listeners = channels_[{database, channel}];
    if (std::ranges::count(listeners, mailbox, &Listener::mailbox) > 0) return false;
    listeners.push_back({std::move(mailbox), since});
    if (reader_) reader_->wake();
    return true;
}

std::vector<std::pair<Tenant*, std::int64_t>> NotificationHub::backlogs(
    Oid database, const std::string& channel) {
    std::lock_guard lock(mutex_);
    std::vector<std::pair<Tenant*, std::int64_t>> result;
    if (const auto found = channels_.find({database, channel}); found != channels_.end())
        for (const auto& [mailbox, since] : found->second)
            result.emplace_back(mailbox->tenant(), mailbox->unread_bytes());
    return result;
}

bool NotificationHub::has_listener(Oid database, const std::string& channel) {
    std::lock_guard lock(mutex_);
    return channels_.contains({database, channel});
}

std::optional<Timestamp> NotificationHub::listening_since() {
    std::lock_guard lock(mutex_);
    return channels_.empty() ? std::nullopt : std::optional(since_);
}

void NotificationHub::set_reader(Service* reader) {
    std::lock_guard lock(mutex_);
    reader_ = reader;
}

void NotificationHub::wake_reader() {
    std::lock_guard lock(mutex_);
    if (reader_ && !channels_.empty()) reader_->wake();
}

void NotificationHub::unlisten(Oid database, const std::string& channel, const Mailbox& mailbox) {
    std::lock_guard lock(mutex_);
    auto found = channels_.find({database, channel});
    if (found == channels_.end()) return;
    std::erase_if(found->second,
                  [&](const auto& other) { return other.mailbox.get() == &mailbox; });
    if (found->second.empty()) channels_.erase(found);
}

void NotificationHub::unlisten_all(const Mailbox& mailbox, const std::set<std::string>& but) {
    std::lock_guard lock(mutex_);
    for (auto& [channel, listeners] : channels_) {
        if (but.contains(channel.second)) continue;
        std::erase_if(listeners,
                      [&](const auto& other) { return other.mailbox.get() == &mailbox; });
    }
    std::erase_if(channels_, [](const auto& entry) { return entry.second.empty(); });
}

std::vector<std::string> NotificationHub::channels_of(const Mailbox& mailbox) {
    std::lock_guard lock(mutex_);
    std::vector<std::string> names;
    for (const auto& [channel, listeners] : channels_)
        for (const Listener& listener : listeners)
            if (listener.mailbox.get() == &mailbox) names.push_back(channel.second);
    return names;
}

void NotificationHub::publish(std::string_view bytes, Timestamp commit) {
    const Unmetered unmetered;  // the statement that delivers is not charged
    FieldReader reader(bytes);
    NotificationBatch batch;
    reader(batch);
    if (!reader.finish().ok()) return;
    std::lock_guard lock(mutex_);
    for (const NotificationBatch::Message& message : batch.messages) {
        auto found = channels_.find({batch.database, message.channel});
        if (found == channels_.end()) continue;
        std::map<Tenant*, std::vector<Mailbox*>> by_tenant;
        for (const auto& [mailbox, since] : found->second)
            if (commit > since) by_tenant[mailbox->tenant()].push_back(mailbox.get());
        for (const auto& [tenant, mailboxes] : by_tenant) {
            const auto copy = std::make_shared<QueuedNotification>(
                Notification{batch.process_id, message.channel, message.payload}, tenant,
                std::ssize(mailboxes));
            for (Mailbox* mailbox : mailboxes) mailbox->add(copy);
        }
    }
}

}  // namespace aerolith
