#include "features/list.h"

#include "plpgsql/compile.h"
#include "session/feature.h"

namespace aerolith {

#define AEROLITH_FEATURE(name) Feature name##_feature();
#include "features/list.def"
#undef AEROLITH_FEATURE

void install_all_features() {
    install_feature({.languages = built_in_languages()});
#define AEROLITH_FEATURE(name) install_feature(name##_feature());
#include "features/list.def"
#undef AEROLITH_FEATURE
}

}  // namespace aerolith
