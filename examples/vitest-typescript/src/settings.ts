import { Injectable } from '@nestjs/common';

/** The operator's configuration, which is read once, at its start. */
@Injectable()
export class WebsiteSettings {
  /** Goes before each image: `mirror.example.org/`. */
  readonly imagePrefix = process.env.IMAGE_PREFIX ?? '';
}
