#include "monitoring/sender_status.h"

#include <mutex>

namespace aerolith {
namespace {

std::mutex sender_records_mutex;
std::list<SenderRecord> sender_records;

}  // namespace

SenderStatus::SenderStatus(std::int32_t process_id) {
    const std::lock_guard lock(sender_records_mutex);
    record_ = sender_records.emplace(sender_records.end());
    record_->process_id = process_id;
}

SenderStatus::~SenderStatus() {
    const std::lock_guard lock(sender_records_mutex);
    sender_records.erase(record_);
}

void SenderStatus::publish(SenderRecord record) {
    const std::lock_guard lock(sender_records_mutex);
    record.process_id = record_->process_id;
    *record_ = std::move(record);
}

std::vector<SenderRecord> SenderStatus::list() {
    const std::lock_guard lock(sender_records_mutex);
    return {sender_records.begin(), sender_records.end()};
}

}  // namespace aerolith
