#pragma once

#include <charconv>

#include "monitoring/statement_table.h"
#include "portal/forwarding_client.h"
#include "runtime/clock.h"

namespace aerolith {

/// A Client wrapper that measures a statement for pg_stat_statements: the time since construction, and the row count in
/// the command tag.
class MeasuringClient final : public ForwardingClient {
  public:
    using ForwardingClient::ForwardingClient;

    StatementTable::Run run(const PhysicalPlan* plan) const {
        return {.nanos = system_clock().monotonic_nanos() - begin_, .rows = rows_, .plan = plan};
    }

    Status complete(std::string_view tag) override {
        const std::string_view count = tag.substr(tag.rfind(' ') + 1);
        std::from_chars(count.data(), count.data() + count.size(), rows_);
        return client_.complete(tag);
    }

  private:
    const std::int64_t begin_ = system_clock().monotonic_nanos();
    std::int64_t rows_ = 0;
};

}  // namespace aerolith
