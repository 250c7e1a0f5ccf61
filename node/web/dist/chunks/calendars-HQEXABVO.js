import{b as r,c as m}from"./chunk-YW6I2JYD.js";import"./chunk-DYZS7UK3.js";import"./chunk-5VOIH5RX.js";import"./chunk-36DOCH5T.js";export{r as Calendars,m as closedWords};
