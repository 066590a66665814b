#include "features/list.h"

#include "session/feature.h"

namespace aerolith {

#define AEROLITH_FEATURE(name) Feature name##_feature();
#include "features/list.def"
#undef AEROLITH_FEATURE

void install_all_features() {
#define AEROLITH_FEATURE(name) install_feature(name##_feature());
#include "features/list.def"
#undef AEROLITH_FEATURE
}

}  // namespace aerolith
