#pragma once

namespace aerolith {

/// Returns the commit and the build type, for example "commit 0123abcd, release build". The commit
/// ends in "-dirty" if tracked files were modified. Defined by cmake/BuildInfo.cmake.
const char* build_description();

}  // namespace aerolith
