// @needs own:rabbitmq openssl

import { describeOneNode } from "./one-node";

describeOneNode();
