// @needs own:rabbitmq openssl conda

import { describeOneNode } from "./one-node";

describeOneNode("4.2.5");
