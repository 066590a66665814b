#include "runtime/trace.h"

#include <doctest/doctest.h>

namespace aerolith {

TEST_CASE("A trace is followed where a comment names one that is sampled") {
    const std::string ids = "00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-";
    const TraceContext found =
        TraceContext::in_comment("SELECT 1 /*route='a',traceparent='" + ids + "01',z='1'*/;");
    CHECK(found.trace_high == 0x4bf92f3577b34da6);
    CHECK(found.trace_low == 0xa3ce929d0e0e4736);
    CHECK(found.span == 0x00f067aa0ba902b7);
    CHECK(TraceContext::in_comment("/* traceparent='" + ids + "03' */ SELECT 1").span != 0);

    for (const std::string& sql :
         {"/*traceparent='" + ids + "00'*/", "/*traceparent='" + ids + "1'*/",
          "/**/ SELECT * FROM t WHERE traceparent='" + ids + "01'",
          "SELECT traceparent='" + ids + "01'", std::string("/*traceparent='"),
          "/*traceparent='00-" + std::string(32, '0') + "-00f067aa0ba902b7-01'*/"})
        CHECK(TraceContext::in_comment(sql).span == 0);
}

}  // namespace aerolith
