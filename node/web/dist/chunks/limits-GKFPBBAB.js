import{b as r,c as m,d as p,e as t,f as e}from"./chunk-3U2YFECP.js";import"./chunk-NFUQBC5B.js";export{t as FunctionsOf,e as LimitOf,p as LimitWords,r as Limits,m as useEvery};
