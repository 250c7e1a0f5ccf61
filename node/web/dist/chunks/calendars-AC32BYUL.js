import{b as r,c as m}from"./chunk-K5Y7T6NJ.js";import"./chunk-T7LVZ4TY.js";import"./chunk-RBXLZIYU.js";export{r as Calendars,m as closedWords};
