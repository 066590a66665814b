#include "sysviews/sources.h"

namespace aerolith {
namespace {

constexpr ViewSource kViews[] = {
#define VIEW(schema, view, sql) {schema, view, sql},
#include "postgresql/views.def"
#include "sysviews/facts/views.def"
#undef VIEW
};

}  // namespace

std::span<const ViewSource> view_sources() {
    return kViews;
}

}  // namespace aerolith
