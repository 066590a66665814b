#include "cluster/commands/commit_parts.h"

#include "cluster/commands/list.h"

namespace aerolith {

Status CommitParts::apply(ApplyContext& context) const {
    TRY(staged.apply(TRY(commit_timestamp_of(inner)), context));
    return apply_entry(inner, context);
}

}  // namespace aerolith
