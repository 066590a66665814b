#pragma once

#include "monitoring/session_history.h"
#include "sysviews/row_builder.h"

namespace aerolith {

/// Sets the columns wait_event_type, wait_event and query_id from `sample`. A column for which the sample has no value
/// stays unset.
inline void set_sample(RowBuilder& row, const SessionSample& sample) {
    if (const WaitEventName name = name_of(sample.wait_event); !name.type.empty())
        row.set("wait_event_type", name.type).set("wait_event", name.event);
    if (sample.fingerprint != 0) row.set("query_id", sample.fingerprint);
}

}  // namespace aerolith
