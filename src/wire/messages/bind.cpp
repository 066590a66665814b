#include "wire/conversation.h"
#include "wire/messages/arguments.h"
#include "wire/messages/list.h"
#include "wire/protocol/message_writer.h"

namespace aerolith {

namespace {

Status handle_bind(Conversation& conversation, MessageReader& body) {
    const BindMessage bind = TRY(read_bind(body, conversation.session().client_encoding()));
    TRY(conversation.session().bind(bind.portal, bind.statement, bind.parameters,
                                    bind.result_formats));
    write_empty_message(conversation.output(), '2');
    return {};
}

}  // namespace

const MessageKind kBindMessage{.type = 'B',
                               .name = "Bind",
                               .size = MessageSize::kLarge,
                               .after_error = AfterError::kSkipToSync,
                               .handle = handle_bind};

}  // namespace aerolith
