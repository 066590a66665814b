#include "planner/nodes/join.h"

#include "planner/nodes/explainer.h"

namespace aerolith {
namespace {

std::string_view join_name(JoinKind kind) {
    switch (kind) {
        case JoinKind::kInner:
            break;
        case JoinKind::kLeft:
            return "Left";
        case JoinKind::kRight:
            return "Right";
        case JoinKind::kFull:
            return "Full";
        case JoinKind::kSemi:
            return "Semi";
        case JoinKind::kAnti:
            return "Anti";
    }
    return "Inner";
}

}  // namespace

void PhysicalJoin::derive_columns() {
    if (join != JoinKind::kSemi && join != JoinKind::kAnti) pass_through_columns(child(1));
    pass_through_columns(child(0));
}

SlotNames PhysicalJoin::describe_join(SlotNames left, const SlotNames& right, Explainer& explainer,
                                      ExplainedNode& out) const {
    if (out.title.ends_with(" Join") && join != JoinKind::kInner)
        out.title.resize(out.title.rfind(' '));
    if (join != JoinKind::kInner) out.title += fmt::format(" {} Join", join_name(join));
    identify(out, "Join Type", join_name(join));
    SlotNames names = std::move(left);
    names.insert(names.end(), right.begin(), right.end());
    add_conditions(out, "Join Filter", explainer.printed(conditions, names));
    names.resize(columns.size());
    return names;
}

}  // namespace aerolith
