#pragma once

#include "common/stop_request.h"

namespace aerolith {

/// Makes an XPath evaluation cancellable. libxml2 calls no callback while it evaluates, but compares the number of its
/// steps with a limit. While this object exists, a background thread lowers `step_limit` to 1 within about 20 ms after
/// the running statement has been cancelled.
class XPathWatch {
  public:
    explicit XPathWatch(unsigned long& step_limit);
    ~XPathWatch();
    XPathWatch(const XPathWatch&) = delete;
    XPathWatch& operator=(const XPathWatch&) = delete;

    /// Returns the cancellation state of the running statement, or nullptr outside a statement.
    const StopRequest* stop() const { return stop_; }
    /// Lowers the limit if the statement has been cancelled. Thread-safe.
    void poll() const;

  private:
    unsigned long& step_limit_;
    const StopRequest* stop_ = nullptr;
};

}  // namespace aerolith
