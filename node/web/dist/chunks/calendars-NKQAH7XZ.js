import{b as r,c as m}from"./chunk-4YJVO3ET.js";import"./chunk-ZAZJWF7J.js";import"./chunk-GP7PYHRR.js";export{r as Calendars,m as closedWords};
