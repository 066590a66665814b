#include "session/notification_reader.h"

namespace aerolith {

// The poll covers the announcements that are lost, and the first one after a change of a group's leader.
NotificationReader::NotificationReader(TransactionManager& transactions, NotificationHub& hub)
    : transactions_(transactions), hub_(hub) {
    constexpr std::chrono::milliseconds kPoll{200};
    const auto interval = [this, kPoll] { return (hub_.listening_since() ? 1 : 50) * kPoll; };
    service_ = thread_scheduler().start_service({"notifications", {}, kPoll, interval}, [this] {
        deliver(stopping_);
        return false;
    });
    hub_.set_reader(service_.get());
}

NotificationReader::~NotificationReader() {
    hub_.set_reader(nullptr);
    stopping_.cancel(CancelReason::kShutdown);
}

void NotificationReader::deliver(CancelToken& cancel) {
    if (!hub_.listening_since() || !mutex_.lock(cancel).ok()) return;
    const std::lock_guard lock(mutex_, std::adopt_lock);
    (void)read_journals(cancel);
}

Status NotificationReader::read_journals(CancelToken& cancel) {
    const Timestamp until = transactions_.visible();
    Journals& journals = transactions_.journals();
    while (const std::optional<Timestamp> since = hub_.listening_since()) {
        Journals::Positions positions = TRY(journals.positions(*since, true));
        for (auto& [group, position] : positions) position = std::max(position, positions_[group]);
        const JournalPage page =
            TRY(journals.read(JournalKind::kNotifications, positions, until, Deadline{0}, cancel));
        for (const JournalRecord& record : page.records) hub_.publish(record.value, record.commit);
        for (const auto& [group, position] : positions)
            positions_[group] = std::max(position, page.through);
        if (page.through == until) break;
    }
    return {};
}

}  // namespace aerolith
