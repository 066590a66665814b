#include "portal/portal.h"

#include <doctest/doctest.h>

namespace aerolith::portal_test {
namespace {

TEST_CASE("a portal needs a format for each column, unless one format applies to all") {
    Portal portal;
    CHECK(check_formats_fit(portal, 3).ok());
    portal.formats.resize(1);
    CHECK(check_formats_fit(portal, 3).ok());
    portal.formats.resize(2);
    CHECK(check_formats_fit(portal, 2).ok());

    const Status fits = check_formats_fit(portal, 3);
    REQUIRE(!fits.ok());
    CHECK(fits.error().state() == SqlState::kFeatureNotSupported);
}

}  // namespace
}  // namespace aerolith::portal_test
